import { expect, it } from '@jest/globals'
import { readKafkaAddress } from '../src/kafka-address.ts'
import { inOptions, masked, withoutSecrets } from '../src/said.ts'
import { readSettings, secretsOf, userOf } from '../src/settings.ts'
import { litebus } from './run-litebus.ts'

it.each([
  ['a:9092,b:9092', { brokers: 'a:9092,b:9092', clientOptions: {} }],
  ['kafka+ssl://a:9092,kafka+ssl://b:9092', { brokers: 'a:9092,b:9092', clientOptions: { ssl: true } }],
  [
    'SASL_SSL://ann:secret@a:9092',
    {
      brokers: 'a:9092',
      clientOptions: { ssl: true, sasl: { mechanism: 'plain', username: 'ann', password: 'secret' } },
    },
  ],
  ['kafka://a:9092', { brokers: 'a:9092', clientOptions: {} }],
  [
    'kafkas://ann:p%40ss@a:9092,b:9092?mechanism=SCRAM-SHA-512',
    {
      brokers: 'a:9092,b:9092',
      clientOptions: { ssl: true, sasl: { mechanism: 'scram-sha-512', username: 'ann', password: 'p@ss' } },
    },
  ],
  [
    'kafka://ann:secret@a:9092',
    {
      brokers: 'a:9092',
      clientOptions: { sasl: { mechanism: 'plain', username: 'ann', password: 'secret' } },
    },
  ],
])('reads %s', (text, address) => {
  expect(readKafkaAddress(text)).toEqual(address)
})

it('says what it expects of Kafka', () => {
  expect(() => readKafkaAddress('kafka://ann:p@ss@a:9092')).toThrow(/has to be encoded/)
  expect(() => readKafkaAddress('kafka://ann:pass@a:9092?mechanism=md5')).toThrow(/scram-sha-256.*found md5/)
})

it.each([
  ['SASL_SSL://a:9092', 'expected a login for SASL_SSL'],
  ['https://a:9092', 'another scheme'],
  ['SSL://a:9092,PLAINTEXT://b:9092', 'different schemes'],
  ['kafka://a:9092?ssl=true', 'a parameter other than mechanism'],
])('names what is wrong with %s', (text, cause) => {
  expect(() => readKafkaAddress(text)).toThrow(cause)
})

it('takes addresses as environment files keep them, and still knows their secrets', async () => {
  const env = {
    LITEBUS_DATABASE_URL: '"host=db dbname=shop user=ann password=first"',
    LITEBUS_TRANSPORT_DATABASE_URL: 'jdbc:postgresql://db/shared?user=ann&password=second',
    LITEBUS_KAFKA_BROKERS: " 'a:9092'",
  }
  const settings = await readSettings({}, { env, err: () => undefined })
  expect(settings).toMatchObject({ database: 'postgres://ann:first@db/shop', kafka: 'a:9092' })
  expect(secretsOf(settings)).toEqual(expect.arrayContaining(['first', 'second']))
})

it('says that a database has several hosts', async () => {
  const { err } = await litebus([
    'doctor',
    '--database',
    'postgres://ann:secret@127.0.0.1:1,127.0.0.1:2/shop',
  ])
  expect(err).toContain('found several')
  expect(err).not.toContain('secret')
})

it('knows secrets in every kind of address, and takes out whole words only', () => {
  const settings = {
    database: 'postgres://ann:ann@db/x',
    amqp: 'amqp://ann:s@mq',
    kafka: 'kafkas://ann:p%40ss@a:9092,b:9092',
    servicebus: 'Endpoint=sb://x;SharedAccessKeyName=ann;SharedAccessKey=abc=',
  }
  const secrets = secretsOf(settings)
  expect(secrets).toEqual(['s', 's', 'p%40ss', 'p@ss', 'abc='])
  expect(withoutSecrets('this is s, and ann has p@ss', secrets)).toBe('this is ***, and ann has ***')
  expect(masked('found postgres://ann:a@b@db/x')).toBe('found postgres://***@db/x')
})

it('names options as they are typed', () => {
  expect(inOptions('raise maxRedrives')).toBe('raise --max-redrives')
})

it.each([
  ['amqp://orders:pw@host/v', 'orders'],
  ['amqp://orders@shop.example:pw@host/v', 'orders@shop.example'],
  ['amqp://orders%40shop.example:p@w@host', 'orders@shop.example'],
  ['amqp://host?note=a@b', undefined],
])('reads the user of %s as its client does', (url, user) => {
  expect(userOf(url)).toBe(user)
})

it('knows the password of a user with an @ in its name', () => {
  const url = 'amqp://orders@shop.example:hunter2@host/v'
  expect(secretsOf({ amqp: url })).toContain('hunter2')
  expect(masked(url)).not.toContain('hunter2')
})
