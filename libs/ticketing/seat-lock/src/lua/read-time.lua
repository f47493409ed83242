-- Returns the time in milliseconds. This is a script so that a cluster asks the node that has the key.
-- KEYS  any key
local clock = redis.call('TIME')
return clock[1] * 1000 + math.floor(clock[2] / 1000)
