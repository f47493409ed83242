-- Releases an attempt that has written no events, and its idempotency key. Seats from a basket return to it, and the
-- others are free. If less than half of retryMs is left for another attempt, the basket uses an extension to last retryMs.
-- KEYS  changes, request, basket, then one for each seat
-- ARGV  claim, retryMs, then 'unless-resumed' if the caller does not know whether it has resumed an earlier attempt, or
--       'declined', the reason and requestTtl if a repetition of the request is to get that reason
-- Returns 1, or 0 if another request has resumed the attempt: then nothing is released.
local request = redis.call('HMGET', KEYS[2], 'claim', 'order', 'basket', 'previousUntil', 'fingerprint')
if request[1] ~= ARGV[1] or (ARGV[3] == 'unless-resumed' and request[4]) then
  return 0
end
local mine, is_resumed = {}, false
for i = 4, #KEYS do
  local raw = redis.call('GET', KEYS[i])
  local value = raw and fields(raw)
  if value and value[3] == request[2] then
    if value[1] == 'H' and value[6] == ARGV[1] then
      mine[KEYS[i]] = value
    else
      is_resumed = true
    end
  end
end
redis.call('DEL', KEYS[2])
if is_resumed then
  return 0
end
if ARGV[3] == 'declined' then
  redis.call('HSET', KEYS[2], 'declined', request[5], 'reason', ARGV[4])
  redis.call('PEXPIRE', KEYS[2], ARGV[5])
end
local basket = read_basket(KEYS[3])
for key, value in pairs(mine) do
  local is_from_basket = request[3] and basket.token == request[3] and basket.listed[label_of(key)]
  if is_from_basket and basket.extensions > 0 and basket.locked_until - now < ARGV[2] / 2 then
    extend_basket(KEYS[3], basket, value[4], now + ARGV[2], basket.extensions - 1)
  end
  if is_from_basket and basket.locked_until > now then
    put_in_basket(key, basket, value[4], value[10])
  else
    free_seat(key)
  end
end
return 1
