# Adds up the numbers behind the last READS of neighbouring lines with one key, and writes key, WRITES and total.
# Like many such scripts, it writes a line also without input.
function total() { print key ENVIRON["WRITES"] (sum + 0); sum = 0 }
!match($0, ENVIRON["READS"] "[0-9]+\t?$") { print "no pair: " $0 > "/dev/stderr"; exit 1 }
NR > 1 && substr($0, 1, RSTART - 1) != key { total() }
{ key = substr($0, 1, RSTART - 1); sum += substr($0, RSTART + length(ENVIRON["READS"])) }
END { total() }
