/** A certificate and its private key, in PEM format. */
export interface Identity {
  readonly cert: string;
  readonly key: string;
}

/** Certificates are valid from this long ago, in case the clock is set back. */
const BACKDATED_MS = 3_600_000;
const DNS_NAME = 2;
const IP_ADDRESS = 7;

/** Issues a certificate for `CN=<name>,O=Seatlog` on the loopback address. Without an issuer, it is an authority. */
export async function issueCertificate(name: string, issuer?: Identity): Promise<Identity> {
  // Imported on demand, because it is large and most stacks do not need it.
  const { generate } = await import('selfsigned');
  const subject = [
    { shortName: 'O', value: 'Seatlog' },
    { shortName: 'CN', value: name },
  ];
  const { cert, private: key } = await generate(subject, {
    keyType: 'ec',
    algorithm: 'sha256',
    notBeforeDate: new Date(Date.now() - BACKDATED_MS),
    ...(issuer === undefined ? {} : { ca: issuer }),
    extensions: [
      { name: 'basicConstraints', cA: issuer === undefined, critical: true },
      {
        name: 'subjectAltName',
        altNames: [
          { type: DNS_NAME, value: 'localhost' },
          { type: IP_ADDRESS, ip: '127.0.0.1' },
        ],
      },
    ],
  });
  return { cert, key };
}
