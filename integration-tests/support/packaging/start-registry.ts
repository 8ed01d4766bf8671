import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cachedPackage } from '../services/cached-packages.ts'
import { freePort } from '../services/free-port.ts'
import { eventually } from '../services/index.ts'
import type { OwnedHome } from '../services/owned-home.ts'
import { userEnvironment } from './installed-project.ts'

const program = 'verdaccio'
const version = '6.10.4'

/** A local npm registry without uplinks. */
export interface PackageRegistry {
  readonly url: string
  /** Lines of an `.npmrc` that take our packages from here, and all others from where they always come. */
  readonly settings: string
  /** Published versions of a package, oldest first. */
  readonly versionsOf: (name: string) => Promise<readonly string[]>
  /** What a tag of a package stands for. */
  readonly taggedVersion: (name: string, tag: string) => Promise<string | undefined>
}

/** Starts an empty registry, which ends with its home. */
export async function startRegistry(home: OwnedHome): Promise<PackageRegistry> {
  const folder = await cachedPackage(program, version, { env: userEnvironment })
  const port = String(await freePort())
  const url = `http://127.0.0.1:${port}/`
  const config = {
    storage: join(home.path, 'packages'),
    auth: { htpasswd: { file: join(home.path, 'htpasswd') } },
    uplinks: {},
    packages: { '@litebus/*': { access: '$all', publish: '$all' } },
    web: { enable: false },
    max_body_size: '50mb',
    log: { type: 'stdout', format: 'json', level: 'warn' },
  }
  const file = join(home.path, 'registry.yaml')
  // JSON is YAML.
  await writeFile(file, JSON.stringify(config))
  const server = await home.spawn({
    name: 'registry',
    command: process.execPath,
    args: [join(folder, 'bin', program), '--config', file, '--listen', url],
    env: userEnvironment,
    stopSignal: 'SIGTERM',
  })
  await eventually(() => fetch(`${url}-/ping`), {
    expectation: 'the registry to answer',
    giveUp: async () => (server.running ? undefined : `it ended: ${await server.log()}`),
  })
  const read = async (name: string): Promise<Packument> => {
    const answer = await fetch(`${url}${encodeURIComponent(name)}`)
    return answer.ok ? ((await answer.json()) as Packument) : { versions: {}, 'dist-tags': {} }
  }
  return {
    url,
    // npm requires a token to publish. This one is a dummy: the registry lets anyone publish.
    settings: `@litebus:registry=${url}\n//127.0.0.1:${port}/:_authToken=none\n`,
    versionsOf: async (name) => Object.keys((await read(name)).versions),
    taggedVersion: async (name, tag) => (await read(name))['dist-tags'][tag],
  }
}

interface Packument {
  readonly versions: Readonly<Record<string, object>>
  readonly 'dist-tags': Readonly<Record<string, string>>
}
