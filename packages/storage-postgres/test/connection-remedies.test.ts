import { expect, it } from '@jest/globals'
import { translateError } from '../src/errors/translate-error.ts'

it.each([
  ['PGPASSWORD', { message: 'SASL: SCRAM-SERVER-FIRST-MESSAGE: client password must be a string' }],
  [
    'sslmode=',
    { code: '28000', severity: 'FATAL', message: 'no pg_hba.conf entry for host "h", no encryption' },
  ],
  ['remove sslmode', { message: 'The server does not support SSL connections' }],
  ['set sslrootcert', { code: 'DEPTH_ZERO_SELF_SIGNED_CERT', message: 'self-signed certificate' }],
  ['does not exist', { code: 'ENOENT', message: "ENOENT: no such file or directory, open 'ca.pem'" }],
  ['surrounding quotes', { code: 'ENOTFOUND', message: 'getaddrinfo ENOTFOUND base' }],
  ['sslmode=verify-full', { code: 'ENOENT', message: "ENOENT: no such file or directory, open 'system'" }],
  ['refused the login', { code: '08P01', severity: 'FATAL', message: 'SASL authentication failed' }],
  ['percent-encode', { code: 'ERR_INVALID_URL', message: 'Invalid URL' }],
])('names the remedy of a connection mistake: %s', (remedy, error) => {
  const text = String(translateError(error, 'connect'))
  expect(text).toContain(remedy)
  expect(text).not.toContain(error.message)
})
