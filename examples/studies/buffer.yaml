# With `mode: sync`, each order is a transaction and a disk sync during the request. With `mode: async`, the request waits
# only for the brokers, and the worker stores many orders in one transaction. An accepted order is not a ticket yet, so
# compare both the time to the response and the time to the ticket.
# Not measured: a remote or slow database, a larger connection pool, and an outage (`--fault stop-postgres`).
question: Which writes give buyers a response while the database stalls, direct ones or those through the log?
mode: [async, sync]
rate: 20
seconds: 12
fault: stall-postgres
threshold: [p99Ms<1s, confirmP99Ms<15s]
