# The first row has every technique on, and the next five switch one off. The seventh has all off, and the rest switch
# one on. Batching matters most, because it divides every cost per request, including a sync. Compression and partitions
# pay off only with a network and several machines.
# Not measured: the read path, and random writes, which the log cannot do.
question: Which technique adds most to the speed of a broker?
cells:
  # Every technique on, and then each one off.
  - &on { per-send: 1000, durability: page-cache, compression: lz4, topic.index.interval.bytes: 4096, partitions: 6 }
  - { <<: *on, per-send: 1 }
  - { <<: *on, durability: synced }
  - { <<: *on, compression: none }
  - { <<: *on, topic.index.interval.bytes: 0 }
  - { <<: *on, partitions: 1 }
  # Every technique off, and then each one on.
  - &off { per-send: 1, durability: synced, compression: none, topic.index.interval.bytes: 0, partitions: 1 }
  - { <<: *off, per-send: 1000 }
  - { <<: *off, durability: page-cache }
  - { <<: *off, compression: lz4 }
  - { <<: *off, topic.index.interval.bytes: 4096 }
  - { <<: *off, partitions: 6 }
concurrency: 1
record-bytes: 100
brokers: 1
groups: 0
rate: max
seconds: 5
figures: [ratePerSecond]
