# More buyers arrive than the shop can serve at once, and each refused one comes back. If all came back after a second,
# the shop would spend its time on refusals and sell little. So it names a moment of their own in Retry-After.
# After a taken seat, a buyer tries another one, until the hall is full or a minute has passed.
# Not measured: clients that ignore `Retry-After`, the waiting room, and the limits per address.
question: Does a spike sell the hall, although every refused buyer comes back?
crowd: true
rate: 1000
seconds: 10
seats: 4000
threshold: soldOutMs<1m
