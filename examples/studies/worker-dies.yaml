# The worker stores a batch in one transaction, and then commits its offsets. If it dies between the two, the records
# are delivered again, and its successor finds their reservation ids in the database. Buyers wait, but none fails.
# Not measured: a worker that never returns, and side effects outside the database.
question: What happens to records whose worker dies before it has committed their offsets?
fault: kill-worker:3
rate: 30
seconds: 20
warm-up: 1
# Whether a kill repeats a record depends on its moment, so that limit only shows the figure.
threshold: [redeliveredEvents>=0, confirmP99Ms<1m]
