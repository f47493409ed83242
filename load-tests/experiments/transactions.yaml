# Twenty buyers order a seat each, the writer of a derived topic fails, the buyers cancel, and a second process takes
# over. Without transactions, a killed writer counts orders twice, and a paused writer leaves cancelled seats sold.
# Not measured: how often a random failure hits these moments.
question: What happens to the derived topics without transactions?
level: derived
output: [event-statistics, seat-states]
transactions: [on, off]
repeats: 3
figures: [takeoverMs]
