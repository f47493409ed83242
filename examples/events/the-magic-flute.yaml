# yaml-language-server: $schema=event.schema.json
version: 1
id: the-magic-flute
name: The Magic Flute
venue: { name: Lyric Theatre }
timeZone: Europe/London
startsAt: 2030-09-14 19:00
currency: GBP
test: true
# A pretix seating plan. Odd numbers are on the left, and even numbers on the right.
plan: lyric-theatre.json
prices: { Box: 120, Premium: 89, Stalls: 68, Circle: 49, Rear circle: 34, Gallery: 22.50 }
# The plan has a rectangle with this name.
standing: [{ name: Promenade, capacity: 60, price: 12 }]
flags:
  wheelchair: [Stalls/M/1, Stalls/M/2, Stalls/M/17, Stalls/M/18]
  companion: [Stalls/M/3, Stalls/M/4, Stalls/M/15, Stalls/M/16]
  restrictedView: [Gallery left/B/1-7, Gallery right/B/2-8, Box 1/2/3, Box 2/2/3]
# For the sound desk.
blocked: [Dress circle/E/1-4]
