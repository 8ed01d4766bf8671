/* Translates the TLS settings of a connection string into the option `ssl` of `mysql2`. */
import { readFileSync } from 'node:fs'
import { likelyName } from '@litebus/core/internal'
import type { SslOptions } from 'mysql2'
import { ConnectionStringFault, isOn, lettersOf, type Settings } from './string-settings.ts'

/** The values of `ssl-mode` in the client `mysql`, the strictest first, each with its names in other clients. */
const modes = {
  verifyIdentity: ['verifyidentity', 'verifyfull', 'strict'],
  verifyCa: ['verifyca'],
  required: ['required', 'require', 'trust', 'acceptinvalidcerts'],
  preferred: ['preferred', 'prefer'],
  disabled: ['disabled', 'disable', 'none'],
}

type Mode = keyof typeof modes

/** Whether a setting that the storage does not understand may be the way in which another client asks for TLS. */
export function seemsToAskForTls(name: string, value: string): boolean {
  if (/(?:ssl|tls|encrypt)[^=]{0,40}=/iu.test(value)) return true
  // Whoever says how to check a certificate expects one, even if the answer is not to check it.
  if (/(?:ssl|tls|cert).*(?:verif|reject|check)|(?:verif|trust).*(?:cert|identity)/iu.test(name.slice(0, 80)))
    return true
  const isOff = /^(?:false|0|no|off|none|disabled?)$/iu.test(value) !== /skip|disable/iu.test(name)
  const meant = likelyName(lettersOf(name), ['sslmode']) ?? name
  return /ssl|tls|encrypt|cert|secure/iu.test(meant) && !isOff
}

/** Settings of other clients that any encrypted connection satisfies: versions and ciphers, and waivers of verification. */
const withoutVerification =
  /^[^=]*(?:protocol|version|cipher)[^=]*=[^=]*$|^trustServerCertificate=true$|^[^=]*(?:verif|reject|check)[^=]*=(?:false|0)$/iu

/** @throws ConnectionStringFault */
export function tlsOf(settings: Settings): {
  readonly ssl?: SslOptions | string
  readonly isTlsOptional?: boolean
  /** Whether the connection does what an unknown setting, as `name=value`, seems to ask for, or turns TLS off expressly. */
  readonly meets: (request: string) => boolean
} {
  const meets = (): boolean => true
  const { ssl, key } = settings
  // As in the URLs of `mysql2`: the options as JSON, or the name of a set of certificates.
  if (ssl === 'Amazon RDS') return { ssl, meets }
  if (ssl?.startsWith('{') === true) return { ssl: jsonOf(ssl), meets }
  if (ssl !== undefined && !/^(?:true|false|1|0)$/iu.test(ssl))
    throw new ConnectionStringFault('an unknown value of ssl or tls: use ssl-mode=VERIFY_IDENTITY')
  const mode = namedMode(settings) ?? impliedMode(settings)
  if (mode === undefined) return { meets: () => false }
  if (mode === 'disabled') return { meets }
  const isVerified = mode === 'verifyCa' || mode === 'verifyIdentity'
  // Prisma names the certificate authority `sslcert`. A certificate of the client always comes with a key.
  const [ca, cert] = key === undefined ? [settings.ca ?? settings.cert] : [settings.ca, settings.cert]
  const files = Object.entries({ ca, cert, key }).flatMap(([name, path]) =>
    path === undefined ? [] : [[name, readPem(name, path)] as const],
  )
  return {
    ssl: {
      ...Object.fromEntries(files),
      rejectUnauthorized: isVerified,
      verifyIdentity: mode === 'verifyIdentity',
    },
    isTlsOptional: mode === 'preferred',
    meets: (request) => isVerified || withoutVerification.test(request),
  }
}

/** The stricter of `ssl-mode` and Prisma's `sslaccept`. */
function namedMode({ sslMode, sslAccept }: Settings): Mode | undefined {
  const named = [sslMode, sslAccept].filter((name) => name !== undefined).map(lettersOf)
  if (!named.every((name) => Object.values(modes).flat().includes(name)))
    throw new ConnectionStringFault(
      'an unknown ssl-mode: use DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY',
    )
  return (Object.keys(modes) as Mode[]).find((mode) => modes[mode].some((name) => named.includes(name)))
}

function impliedMode({ ssl, requireSsl, verify, ca, cert }: Settings): Mode | undefined {
  const isImplied = isOn(requireSsl) || isOn(verify) || (ca ?? cert) !== undefined
  if (ssl === undefined && !isImplied) return undefined
  if (ssl !== undefined && !isOn(ssl)) return 'disabled'
  if (verify !== undefined) return isOn(verify) ? 'verifyIdentity' : 'required'
  // As in the client `mysql`. Cloud SQL relies on this, because its certificates do not name the address of the server.
  return ca === undefined ? 'verifyIdentity' : 'verifyCa'
}

/** The error does not quote the path, since somebody may have put a private key in its place. */
function readPem(name: string, path: string): Buffer {
  try {
    return readFileSync(path)
  } catch {
    throw new ConnectionStringFault(
      `that the file in ssl-${name} cannot be read: give its absolute path, or one relative to the working directory`,
    )
  }
}

function jsonOf(value: string): SslOptions {
  try {
    return JSON.parse(value) as SslOptions
  } catch {
    throw new ConnectionStringFault('invalid JSON in the setting ssl')
  }
}
