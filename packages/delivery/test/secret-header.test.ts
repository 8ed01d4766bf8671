import { describe, expect, it } from '@jest/globals'
import { isSecretHeader } from '../src/dead-letter-headers.ts'

describe('headers that carry credentials', () => {
  it.each([
    ...[
      'Authorization',
      'proxy-authorization',
      'X-Auth',
      'x-auth-token',
      'oauth2',
      'X-Authentication',
      'basicAuth',
    ],
    ...[
      'Cookie',
      'Set-Cookie',
      'x-session-id',
      'PHPSESSION',
      'jwt',
      'X-Goog-Iap-Jwt-Assertion',
      'x-saml-response',
    ],
    ...[
      'Ocp-Apim-Subscription-Key',
      'x-functions-key',
      'encryption-key',
      'X-Api-Key',
      'api_key',
      'apikey',
      'APIKey',
    ],
    ...[
      'x-access-key',
      'accessKey',
      'private-key',
      'x-rapidapi-key',
      'X-Goog-Api-Key',
      'DD-API-KEY',
      'aeg-sas-key',
    ],
    ...[
      'x-amz-server-side-encryption-customer-key',
      'X-Ms-Encryption-Key',
      'ACCOUNT_KEY',
      'x-master-key',
      'key',
    ],
    ...[
      'X-Amz-Security-Token',
      'accessToken',
      'X-Vault-Token',
      'X-CSRF-Token',
      'refresh_token',
      'PRIVATE-TOKEN',
    ],
    ...['idtoken', 'x-github-token', 'access-tokens'],
    ...[
      'X-Hub-Signature-256',
      'Stripe-Signature',
      'x-signature',
      'sig',
      'x-hmac',
      'X-Amz-Credential',
      'x-credentials',
    ],
    ...[
      'client-secret',
      'clientSecret',
      'db-password',
      'passwd',
      'PASSPHRASE',
      'x-pwd',
      'dsn',
      'connection-string',
    ],
    ...['ConnectionString', 'x-otp', 'x-pin', 'sas-url', 'user-creds'],
  ])('include %s', (name) => {
    expect(isSecretHeader(name)).toBe(true)
  })

  it.each([
    ...[
      'litebus-ordering-key',
      'litebus-idempotency-key',
      'Idempotency-Key',
      'idempotencyKey',
      'x-partition-key',
    ],
    ...[
      'routing_key',
      'routingKey',
      'kafka_messageKey',
      'cache-key',
      'Surrogate-Key',
      'sort-key',
      'public-key',
    ],
    ...['primaryKey', 'x-dedup-key', 's3-object-key', 'x-correlation-key'],
    ...['tokens', 'max-tokens', 'token-count', 'continuationToken', 'next-page-token'],
    ...['author', 'Authors', 'author-id', 'x-authority', 'bookAuthor'],
    ...[
      'x-spin',
      'pinned',
      'shipping',
      'monkey',
      'keyword',
      'keyboard-layout',
      'passenger',
      'x-signal',
      'design',
    ],
    ...[
      'note',
      'Content-Type',
      'traceparent',
      'correlation-id',
      'tenant-id',
      'x-request-id',
      'User-Agent',
      'MT-Host',
    ],
  ])('do not include %s', (name) => {
    expect(isSecretHeader(name)).toBe(false)
  })
})
