# All buyers want one seat. Three guards protect it: the seat lock in Redis, the booking rules and a unique index.
# `guards: index` leaves only the index. The seat is still sold once, but the buyers whom the index stops get an error.
# `guards: none` also drops the index, and shows that the audit notices. Dropping only the index would show nothing,
# because the booking rules check the owner of the seat.
# Not measured: the cost of relying on the index, which is a payment and a failed transaction per refused buyer.
question: What prevents a seat from being sold twice, and would the audit notice?
guards: [all, index, none]
profile: hot-seat
rate: 50
seconds: 3
warm-up: 0
