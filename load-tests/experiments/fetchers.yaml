# acks=all waits for the next fetch of each follower. Without a fetch session, each fetch names all partitions of its
# fetcher, and more fetchers make the requests smaller. The kept run shows such brokers: to repeat it, add
# `--broker max.incremental.fetch.session.cache.slots=0`. By default, sessions leave out the unchanged partitions
# (KIP-227), so many partitions alone are no reason for more fetchers.
# Not measured: a long round trip, where one fetch at a time limits the throughput.
question: One fetcher copies all partitions from a leader. When is that not enough?
partitions: [10, 100, 1000]
broker:
  num.replica.fetchers: [1, 4]
groups: 0
rate: 500
figures: [p50Ms, p99Ms, brokerCpuMsPerSecond]
