-- Ends the work of a request whose payment waits for the buyer or the bank. The seats stay locked for that time, and a retry
-- can resume the attempt immediately.
-- KEYS  changes, request, then one for each seat
-- ARGV  claim, holdMs
-- Returns 1, or 0 if another request has resumed the attempt.
local request_key, seat_keys = KEYS[2], { unpack(KEYS, 3) }
local claim, hold_ms = unpack(ARGV)
if redis.call('HGET', request_key, 'claim') ~= claim then
  return 0
end
redis.call('HSET', request_key, 'state', 'unknown', 'lease', '0')
for _, key in ipairs(seat_keys) do
  local seat = read_seat(key)
  if seat.claim == claim then
    seat.locked_until, seat.lease_until = now + hold_ms, 0
    hold_seat(key, seat)
  end
end
return 1
