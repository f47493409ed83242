# The producer compresses each batch as a whole, and the broker stores and serves the compressed bytes. That saves most
# of the bytes of reservation events, and almost none of random data. Without a network to relieve, it only costs time.
# Not measured: a disk that is slower than the codec, and decompression in consumers.
question: Does compression pay off?
compression: [none, gzip, snappy, lz4, zstd]
payload: [events, random]
batch: [65536, 1024]
brokers: 1
partitions: 1
groups: 0
rate: max
seconds: 5
figures: [bytesPerRecord, ratePerSecond, cpuMsPerThousand]
