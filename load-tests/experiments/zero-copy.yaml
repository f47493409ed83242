# On Linux, the broker sends large reads with `sendfile`, as Kafka does. `copy` is `seatlog.fetch.zero.copy=false`.
# A part of the saving comes from skipping the checksums, which `copy-unchecked` shows. `tail-cache` is the path of
# small reads by a consumer that keeps up.
# Not measured: the disk, because all files are in the page cache.
question: How much CPU time does zero-copy save?
level: storage
task: fetch
read-path: [copy, copy-unchecked, sendfile, tail-cache]
fetch-bytes: [4096, 65536, 1048576, 8388608]
baseline: { read-path: copy, fetch-bytes: 1048576 }
figures: [cpuMicrosPerMebibyte, zeroCopyShare]
