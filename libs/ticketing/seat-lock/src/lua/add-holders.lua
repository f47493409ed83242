-- Counts the seats of an attempt for further holders.
-- KEYS  request, then the holders
-- ARGV  limits of the holders, token, orderId, then the label of each seat
-- Returns the index of a holder that would have too many seats, or 0.
return add_locks(2, ARGV[1], { unpack(ARGV, 4) }, ARGV[2] .. '|' .. KEYS[1], ARGV[3], {}) or 0
