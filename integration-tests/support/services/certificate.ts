import { chmod, chown, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generate } from 'selfsigned'
import { createOwnedHome } from './owned-home.ts'

/** Both in PEM. */
export interface Certificate {
  readonly key: string
  readonly cert: string
}

/** A new self-signed certificate for 127.0.0.1. */
export async function selfSigned(name: string): Promise<Certificate> {
  const { private: key, cert } = await generate([{ name: 'commonName', value: name }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames: [{ type: 7, ip: '127.0.0.1' }] }],
  })
  return { key, cert }
}

/** Writes a key and its certificate to a file that only its owner can read, and returns the path. */
export async function writeCertificate(
  resources: AsyncDisposableStack,
  { key, cert }: Certificate,
  owner?: { readonly uid: number; readonly gid: number },
): Promise<string> {
  const home = resources.use(await createOwnedHome('litebus-certificate-'))
  const file = join(home.path, 'server.pem')
  await chmod(home.path, 0o755)
  await writeFile(file, `${key}\n${cert}\n`, { mode: 0o600 })
  if (owner !== undefined) await chown(file, owner.uid, owner.gid)
  return file
}
