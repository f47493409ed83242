# A coordinator reads its whole partition of `__consumer_offsets` before it responds. After compaction, that is one
# record per key and the active segment. The lab kills the broker, and times the new process until the coordinator
# responds.
# Not measured: a failover to a running broker.
question: What do old offset commits cost when a coordinator starts?
level: storage
task: restart
commits: [10000, 100000, 1000000]
broker:
  log.cleaner.enable: ['true', 'false']
figures: [coordinatorReadyMs, loadedCommits, logMegabytes]
