/* The settings that a connection string can have, whatever its form. */

/** A connection string that cannot be used. The text never quotes the string, which contains a password. */
export class ConnectionStringFault extends Error {}

/** The spellings of each setting, in lower case and without separators. */
const spellings = {
  host: ['host', 'hostname', 'server', 'datasource', 'address'],
  port: ['port'],
  user: ['user', 'username', 'userid', 'uid'],
  password: ['password', 'pwd'],
  database: ['database', 'dbname', 'initialcatalog'],
  socketPath: ['socketpath', 'socket', 'unixsocket'],
  connectionLimit: ['connectionlimit'],
  charset: ['charset'],
  timezone: ['timezone'],
  allowPublicKeyRetrieval: ['allowpublickeyretrieval', 'getserverpublickey'],
  enableCleartextPlugin: ['enablecleartextplugin'],
  sslMode: ['sslmode'],
  sslAccept: ['sslaccept'],
  ssl: ['ssl', 'tls', 'usessl'],
  requireSsl: ['requiressl'],
  verify: ['verifyservercertificate', 'sslverifyservercert'],
  ca: ['sslca', 'sslrootcert', 'cacertificatefile'],
  cert: ['sslcert'],
  key: ['sslkey'],
} as const

/** The values of a connection string, as text. */
export type Settings = Partial<Record<keyof typeof spellings, string>>

/** The setting that a name stands for, if the storage knows it. */
export function settingOf(name: string): keyof Settings | undefined {
  const plain = lettersOf(name)
  const found = Object.entries<readonly string[]>(spellings).find(([, names]) => names.includes(plain))
  return found?.[0] as keyof Settings | undefined
}

/** Removes the case and the separators, in which clients differ. */
export function lettersOf(word: string): string {
  return word.toLowerCase().replaceAll(/[^a-z]/gu, '')
}

const switches: readonly (keyof Settings)[] = [
  'requireSsl',
  'verify',
  'allowPublicKeyRetrieval',
  'enableCleartextPlugin',
]

/** A switch with an unknown value is off. A further setting can hide in a value, behind a wrong separator. */
export function isUnderstood(setting: keyof Settings, value: string): boolean {
  if (switches.includes(setting)) return /^(?:true|false|1|0|no|off)$/iu.test(value)
  return setting !== 'timezone' || !value.includes('=')
}

export function isOn(value: string | undefined): boolean {
  return /^(?:true|1)$/iu.test(value ?? '')
}
