-- Counts the seats of an attempt for further holders.
-- KEYS  request, then the holders
-- ARGV  limits of the holders, token, orderId, then the label of each seat
-- Returns the index of a holder that would have too many seats, or 0.
local request_key, first_holder_key = KEYS[1], 2
local limits, token, order = unpack(ARGV, 1, 3)
local labels = { unpack(ARGV, 4) }
return add_locks(first_holder_key, limits, labels, token .. '|' .. request_key, order, {}) or 0
