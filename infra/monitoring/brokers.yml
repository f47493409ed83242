# The ports on which Seatlog's brokers serve their metrics.
- targets: ['broker-1:9404', 'broker-2:9404', 'broker-3:9404']
