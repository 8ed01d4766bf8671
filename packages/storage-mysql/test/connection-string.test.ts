import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from '@jest/globals'
import { connectionConfigOf } from '../src/pool/connection-config.ts'
import { parseConnectionString } from '../src/pool/connection-string.ts'

/** Any readable file will do, since only a login parses it. */
const file = fileURLToPath(import.meta.url)
const pem = readFileSync(file)

const login = { host: 'db.example', port: 3306, user: 'app', password: 'secret', database: 'shop' }
const overSocket = { socketPath: '/cloudsql/p:r:i', user: 'app', password: 'secret', database: 'shop' }
const url = 'mysql://app:secret@db.example:3306/shop'
const encrypted = { rejectUnauthorized: false, verifyIdentity: false }
const ofAuthority = { rejectUnauthorized: true, verifyIdentity: false }
const ofHost = { rejectUnauthorized: true, verifyIdentity: true }

describe('a connection string', () => {
  it.each([
    ['a URL', url, login],
    ['a URL that ends with a slash', `${url}/`, login],
    ['a URL in quotes and spaces', ` "${url}"\n`, login],
    [
      'a URL with encoded characters and an IPv6 address',
      'mariadb://app%40server:p%2Fa%23s%3Fs@[::1]/shop',
      { host: '::1', user: 'app@server', password: 'p/a#s?s', database: 'shop' },
    ],
    [
      'the command of RDS',
      `mysql -h db.example -P 3306 -u app -p --ssl-mode=VERIFY_IDENTITY --ssl-ca=${file}`,
      { host: 'db.example', port: 3306, user: 'app', ssl: { ...ofHost, ca: pem } },
    ],
    [
      'the command of RDS for an access token',
      `mysql --host=db.example --port=3306 --ssl-ca=${file} \\\n --enable-cleartext-plugin --user=app --password='secret' shop`,
      { ...login, enableCleartextPlugin: true, ssl: { ...ofAuthority, ca: pem } },
    ],
    [
      'the command of RDS for MariaDB',
      `mysql -h db.example --ssl-ca=${file} --ssl-verify-server-cert -P 3306 -u app -psecret -D shop`,
      { ...login, ssl: { ...ofHost, ca: pem } },
    ],
    ['the certificates of RDS that mysql2 has', `${url}?ssl=Amazon RDS`, { ...login, ssl: 'Amazon RDS' }],
    [
      'the command of Cloud SQL, whose certificate does not name its address',
      `mysql -uapp -p -h 192.0.2.1 --ssl-ca=${file} --ssl-cert=${file} --ssl-key=${file}`,
      { host: '192.0.2.1', user: 'app', ssl: { ...ofAuthority, ca: pem, cert: pem, key: pem } },
    ],
    ['the URL of Cloud SQL', 'mysql+pymysql://app:secret@/shop?unix_socket=/cloudsql/p:r:i', overSocket],
    ['the keywords of Cloud SQL', 'Server=/cloudsql/p:r:i;Uid=app;Pwd=secret;Database=shop', overSocket],
    [
      'the keywords of Azure',
      'Server=db.example; Port=3306; Database=shop; Uid=app; Pwd=secret; SslMode=Required;',
      { ...login, ssl: encrypted },
    ],
    [
      'keywords in quotes',
      `Data Source="db.example";Port=3306;User Id = "app";Password="a;b=c";Database="shop";SslMode=VerifyCA;SslCa="${file}"`,
      { ...login, password: 'a;b=c', ssl: { ...ofAuthority, ca: pem } },
    ],
    [
      'the JDBC URL of Azure',
      'jdbc:mysql://db.example:3306/shop?useSSL=true&requireSSL=false&user=app@server&password=secret',
      { ...login, user: 'app@server', ssl: ofHost },
    ],
    [
      'the URL of Prisma',
      `${url}?connection_limit=5&sslcert=${file}&sslaccept=strict`,
      { ...login, connectionLimit: 5, ssl: { ...ofHost, ca: pem } },
    ],
    [
      'the URL of Prisma with a socket in parentheses',
      'mysql://app:secret@/shop?socket=(/cloudsql/p:r:i)',
      overSocket,
    ],
    [
      'the URL of Prisma with a socket',
      'mysql://app:secret@localhost/shop?socket=/cloudsql/p:r:i',
      { ...overSocket, host: 'localhost' },
    ],
  ])('can be %s', (_, text, options) => {
    expect(parseConnectionString(text)).toEqual({ options, isTlsOptional: false, ignored: [], unmetTls: [] })
  })

  it.each([
    ['ssl-mode=DISABLED', undefined],
    ['ssl=false', undefined],
    ['ssl-mode=REQUIRED', encrypted],
    ['sslaccept=accept_invalid_certs', encrypted],
    ['useSSL=true&verifyServerCertificate=false', encrypted],
    ['ssl-mode=VERIFY_CA', ofAuthority],
    ['sslmode=verify-full', ofHost],
    ['ssl=true', ofHost],
    ['requireSSL=true', ofHost],
    ['sslmode=require&sslaccept=strict', ofHost],
    ['ssl={"minVersion":"TLSv1.3"}', { minVersion: 'TLSv1.3' }],
  ])('takes the TLS settings from %s', (settings, ssl) => {
    expect(parseConnectionString(`${url}?${settings}`).options.ssl).toEqual(ssl)
  })

  it.each([
    `${url}?ssl_verify_cert=true&ssl_verify_identity=true`,
    `${url}?ssl_verify_cert=false`,
    `${url}?ssl_check_hostname=false`,
    `${url}?ssl_disabled=false`,
    `${url}?sslverify=true`,
    `${url}?ssl[rejectUnauthorized]=true`,
    `${url}?ssl[rejectUnauthorized]=false`,
    `${url}?reconnect=true?ssl-mode=REQUIRED`,
    `${url}?allowPublicKeyRetrieval=true?ssl-mode=REQUIRED`,
    `${url}?timezone=Z;ssl=true`,
    `${url}?reconnect=true&amp;sslMode=REQUIRED`,
    `${url}?sll-mode=REQUIRED`,
    `${url}?secure=true`,
    `jdbc:${url}?requireSSL=yes`,
    `jdbc:${url}?verifyServerCertificate=yes`,
    `jdbc:${url}?serverSslCert=ca.pem`,
    `jdbc:${url}?enabledTLSProtocols=TLSv1.3`,
    `jdbc:${url}?trustCertificateKeyStoreUrl=file:store`,
    'Server=db.example;Pwd=secret;Encrypt=true',
    'Server=db.example;CertificateFile=client.pfx',
    'mysql -h db.example --tls-version=TLSv1.3',
    `${url}?ssl-mod=VERIFY_IDENTITY`,
    `${url}?ssl-mode=REQUIRED&ssl_verify_cert=true`,
    { host: 'db.example', sslMode: 'REQUIRED' },
  ])('is refused if it only seems to ask for TLS: %j', (connection) => {
    expect(connectionConfigOf(connection)).toMatch(
      /^(?!.*secret).*only TLS settings that take effect.*VERIFY_IDENTITY/,
    )
  })

  it.each([
    [`${url}?database=other`, 'two databases'],
    [`${url}?db=other`, 'two databases'],
    [{ host: undefined, database: 'shop' }, 'check the environment variable'],
    [{ host: '', database: 'shop' }, 'check the environment variable'],
  ])('is refused if it would reach another database than it names: %j', (connection, refusal) => {
    expect(connectionConfigOf(connection)).toEqual(expect.stringContaining(refusal))
  })

  it.each([
    [`${url}?reconnect=true`, undefined],
    [`${url}?ssl_disabled=true`, undefined],
    [`${url}?requireSSL=no`, undefined],
    [`${url}?ssl-mode=DISABLED&sslverify=true`, undefined],
    [`${url}?useSSL=false&enabledTLSProtocols=TLSv1.3`, undefined],
    ['Server=db.example;Encrypt=False', undefined],
    ['Server=db.example;Pwd=ssl=1', undefined],
    ['mysql -h db.example --skip-ssl', undefined],
    [`${url}?ssl-mode=VERIFY_IDENTITY&tls-version=TLSv1.3`, ofHost],
    [`jdbc:${url}?useSSL=true&verifyServerCertificate=false&enabledTLSProtocols=TLSv1.2`, encrypted],
  ])('keeps the mode of %s', (text, ssl) => {
    const { options, unmetTls } = parseConnectionString(text)
    expect([options.ssl, unmetTls]).toEqual([ssl, []])
  })

  it.each([
    ['postgres://app:secret@db.example/shop', 'another form'],
    ['mysql://app:se/secret@db.example/shop', 'percent-encode'],
    ['mysql://app:12/secret@db.example/shop', 'percent-encode'],
    ['mysql://app:12#secret@db.example/shop', 'percent-encode'],
    ['mysql://app:12?secret@db.example/shop', 'percent-encode'],
    ['mysql://app:12?secret=1@db.example/shop', 'percent-encode'],
    ['mysql://app:secret%@db.example/shop', 'percent-encode'],
    ['mysql://app:secret@/shop', 'names no server'],
    ['app:secret@tcp(db.example:3306)/shop?tls=true', 'another form'],
    ['mysql://app:secret@tcp(db.example:3306)/shop', 'an invalid URL'],
    ['mysql:host=db.example;dbname=shop', 'another form'],
    ['username = app\npassword = secret\nhost = db.example', 'semicolons'],
    ['Data Source=db.example:3306;Pwd=secret', 'the setting Port'],
    ['Server=a,b;Pwd=secret', 'several hosts'],
    ['host=db.example user=app password=secret', 'semicolons'],
    ['Server=db.example;Port=secret', 'no positive integer'],
    [`${url}?ssl-mode=secret`, 'unknown ssl-mode'],
    [`${url}?ssl-mode=constructor`, 'unknown ssl-mode'],
    [`${url}?ssl=secret`, 'unknown value of ssl'],
    [`${url}?ssl={secret`, 'invalid JSON'],
    [`${url}?ssl-cert=${file}&ssl-key=-----BEGIN secret`, 'the file in ssl-key'],
  ])('is refused without being quoted: %s', (text, cause) => {
    expect(() => parseConnectionString(text)).toThrow(cause)
    expect(() => parseConnectionString(text)).not.toThrow('secret')
  })
})
