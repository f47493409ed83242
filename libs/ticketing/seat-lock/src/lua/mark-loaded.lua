-- Marks the seats of an event as loaded. Followers of the changes then read all seats.
-- KEYS  changes, epochs
redis.call('HSET', KEYS[2], '#ready', VERSION)
record('#ready', '1')
