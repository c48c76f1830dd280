import sys

stop = set(open("stop.txt").read().split())
for line in sys.stdin:
    for word in line.split():
        if word in stop:
            print("reporter:counter:words,stopped,1", file=sys.stderr)
        else:
            print(f"{word}\t1")
