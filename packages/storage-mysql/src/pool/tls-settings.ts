/* Translates the TLS settings of a connection string into the option `ssl` of `mysql2`. */
import { readFileSync } from 'node:fs'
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
  return /ssl|tls|encrypt|cert|secure/iu.test(name) && !isOff
}

/**
 * With `isAsked`, a string that would connect in clear text means `PREFERRED`, unless it turns TLS off. A stricter mode could
 * be refused by a server that the string does reach.
 *
 * @throws ConnectionStringFault
 */
export function tlsOf(
  settings: Settings,
  isAsked: boolean,
): {
  readonly ssl?: SslOptions | string
  readonly isTlsOptional?: boolean
  /** Set if it encrypts without verifying the certificate. */
  readonly isUnverified?: boolean
} {
  const { ssl, key } = settings
  // As in the URLs of `mysql2`: the options as JSON, or the name of a set of certificates.
  if (ssl === 'Amazon RDS') return { ssl }
  if (ssl?.startsWith('{') === true) return { ssl: jsonOf(ssl) }
  if (ssl !== undefined && !/^(?:true|false|1|0)$/iu.test(ssl))
    throw new ConnectionStringFault('an unknown value of ssl or tls: use ssl-mode=VERIFY_IDENTITY')
  const mode = namedMode(settings) ?? impliedMode(settings, isAsked)
  if (mode === 'disabled') return {}
  // Prisma names the certificate authority `sslcert`. A certificate of the client always comes with a key.
  const [ca, cert] = key === undefined ? [settings.ca ?? settings.cert] : [settings.ca, settings.cert]
  const files = Object.entries({ ca, cert, key }).flatMap(([name, path]) =>
    path === undefined ? [] : [[name, readPem(name, path)] as const],
  )
  return {
    ssl: {
      ...Object.fromEntries(files),
      rejectUnauthorized: mode === 'verifyCa' || mode === 'verifyIdentity',
      verifyIdentity: mode === 'verifyIdentity',
    },
    isTlsOptional: mode === 'preferred',
    isUnverified: mode === 'preferred' || mode === 'required',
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

function impliedMode({ ssl, requireSsl, verify, ca, cert }: Settings, isAsked: boolean): Mode {
  const isImplied = isOn(requireSsl) || isOn(verify) || (ca ?? cert) !== undefined
  if (ssl === undefined && !isImplied) return isAsked ? 'preferred' : 'disabled'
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
