import { describe, expect, it } from '@jest/globals'
import { OptionsError } from '@litebus/core'
import { resolveMysqlOptions } from '../src/options.ts'
import { recordingLogger } from './recording-logger.ts'

const url = 'mysql://app:secret@db.example/shop'

describe('the options of mysqlStorage', () => {
  it('let settings beside uri override it', () => {
    const password = () => 'token'
    const connection = { uri: `${url}?ssl-mode=PREFERRED`, password, port: 3307, ssl: { ca: 'pem' } }
    expect(resolveMysqlOptions({ connection, schema: 'messaging' })).toMatchObject({
      schema: 'messaging',
      config: { password, isTlsOptional: false, options: { user: 'app', port: 3307, ssl: { ca: 'pem' } } },
    })
  })

  it.each([
    [{ connection: undefined }, 'check the environment variable'],
    [
      { connection: { uri: undefined, password: 'secret' }, schema: 'shop' },
      'check the environment variable',
    ],
    [{ connection: 3306 }, 'found number'],
    [{ connection: { uri: 3306 } }, 'a uri that is no string'],
    [{ connection: { uri: url, password: Promise.resolve('secret') } }, 'neither a string nor a function'],
    [{ connection: { uri: url, connectionLimit: -1 } }, 'connectionLimit'],
    [{ connection: { query: () => undefined } }, 'the pool to mysql2Storage'],
    [{ connection: 'mysql://app:secret@db.example' }, 'the name of a database'],
    [{ connection: url, schema: 'x'.repeat(65) }, 'the name of a database'],
    [{ connection: url, tablePrefix: 'Shop-' }, 'tablePrefix'],
    [{ connection: url, isolation: 'READ COMMITTED' }, "'read committed' or 'repeatable read'"],
    [{ connection: url, poolSize: 0 }, 'poolSize'],
    [{ connection: url, statementTimeout: 5 }, 'statementTimeout'],
  ])('refuse %j', (options, fault) => {
    const resolve = () => resolveMysqlOptions(options as never)
    expect(resolve).toThrow(OptionsError)
    expect(resolve).toThrow(fault)
  })

  it('report all faults at once', () => {
    expect(() => resolveMysqlOptions({ connection: '', ownerTimeoutMs: 5, tablePrefix: '' })).toThrow(
      /(?=.*ownerTimeoutMs)(?=.*tablePrefix)(?=.*expected connection)/s,
    )
  })

  it.each([
    [`${url}?pool_timeout=5&passphrase=secret`, 'pool_timeout, passphrase'],
    ['Server=db.example;Pwd=a;secret=1;secret2=;Database=shop;Pooling=true', 'after the password, Pooling'],
    ['jdbc:mysql://db.example/shop?password=a&secret', 'after the password'],
  ])('warn of the ignored settings of %s, without a secret', (connection, names) => {
    const logger = recordingLogger()
    resolveMysqlOptions({ connection, logger })
    expect(logger.lines).toEqual([expect.stringContaining(names)])
    expect(logger.lines.join()).not.toContain('secret')
  })

  it.each([
    [`${url}?sslpassword=secret`, 'sslpassword'],
    [`${url}?useSSL=true&verifyServerCertificate=yes`, 'verifyServerCertificate'],
  ])('refuse %s, and name the setting that verifies the certificate', (connection, name) => {
    expect(() => resolveMysqlOptions({ connection })).toThrow(
      new RegExp(`^(?!.*secret).*found ${name}: write ssl-mode=VERIFY_IDENTITY`, 's'),
    )
  })

  it('do not warn of a string whose settings all apply', () => {
    const logger = recordingLogger()
    resolveMysqlOptions({ connection: `${url}?ssl-mode=REQUIRED&charset=utf8mb4`, logger })
    expect(logger.lines).toEqual([])
  })
})
