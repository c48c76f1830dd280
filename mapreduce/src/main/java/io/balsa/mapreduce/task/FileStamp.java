package io.balsa.mapreduce.task;

/**
 * Describes an input file as it was when its job was submitted. It holds no device number, since each host that mounts
 * a file system gives it another.
 *
 * @param length   the job reads this many bytes, also of a file that has grown
 * @param modified when its bytes last changed, in the file system's own unit
 * @param inode    its number in the file system, 0 where there is none
 * @param changed  when its inode last changed, 0 where there is none
 * @param head     CRC32C of its first bytes
 * @param tail     CRC32C of its last bytes, 0 if the first ones are all
 */
public record FileStamp(long length, long modified, long inode, long changed, int head, int tail) {
}
