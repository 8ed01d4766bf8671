/* The credential providers of the AWS SDK, each with a stand-in on the loopback interface that refuses it. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

type Provider = () => Promise<never>

interface IdentityService {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
  provider(endpoint: string, resources: AsyncDisposableStack): Provider | Promise<Provider>
}

const region = 'us-east-1'
const roleArn = 'arn:aws:iam::000000000000:role/orders'

/** The providers are dependencies of the default chain, and not of this workspace. */
function providerOf(name: string, factory: string, settings: object): Provider {
  const load = ['@aws-sdk/client-sqs', '@aws-sdk/credential-provider-node'].reduce(
    (parent, child) => createRequire(parent.resolve(child)),
    createRequire(import.meta.url),
  )
  const exported = load(`@aws-sdk/credential-provider-${name}`) as object
  return (Reflect.get(exported, factory) as (settings: object) => Provider)(settings)
}

/** The SDK has no setting for the folder of SSO tokens, so `HOME` is replaced. */
async function emptyHome(resources: AsyncDisposableStack): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'litebus-aws-'))
  const { HOME: before = '' } = process.env
  process.env['HOME'] = home
  resources.defer(() => {
    process.env['HOME'] = before
    return rm(home, { recursive: true })
  })
  return home
}

function stsRefusal(status: number, code: string): Omit<IdentityService, 'provider'> {
  const body = `<ErrorResponse><Error><Type>Sender</Type><Code>${code}</Code><Message>refused</Message></Error></ErrorResponse>`
  return { status, headers: { 'content-type': 'text/xml' }, body }
}

const webIdentity = (endpoint: string): Provider =>
  providerOf('web-identity', 'fromWebToken', {
    roleArn,
    webIdentityToken: 'test',
    clientConfig: { region, endpoint, maxAttempts: 1 },
  })

/** The codes and statuses of STS and SSO are those of the service models in `@aws-sdk/nested-clients`. */
const services = {
  'web identity': { ...stsRefusal(400, 'InvalidIdentityToken'), provider: webIdentity },
  // One of the errors that all actions of STS have in common.
  'denied role': { ...stsRefusal(403, 'AccessDenied'), provider: webIdentity },
  'assumed role': {
    ...stsRefusal(400, 'MalformedPolicyDocument'),
    async provider(endpoint, resources) {
      const file = join(await emptyHome(resources), 'credentials')
      const source = '[source]\naws_access_key_id=test\naws_secret_access_key=test\n'
      await writeFile(file, `${source}[role]\nrole_arn=${roleArn}\nsource_profile=source\n`)
      const files = { filepath: file, configFilepath: `${file}.none` }
      return providerOf('ini', 'fromIni', { ...files, profile: 'role', clientConfig: { region, endpoint } })
    },
  },
  SSO: {
    status: 400,
    headers: { 'x-amzn-errortype': 'InvalidRequestException' },
    body: '{}',
    async provider(endpoint, resources) {
      const cache = join(await emptyHome(resources), '.aws/sso/cache')
      await mkdir(cache, { recursive: true })
      await writeFile(
        join(cache, `${createHash('sha1').update(endpoint).digest('hex')}.json`),
        JSON.stringify({ accessToken: 'test', expiresAt: new Date(Date.now() + 3_600_000) }),
      )
      return providerOf('sso', 'fromSSO', {
        ssoStartUrl: endpoint,
        ssoAccountId: '000000000000',
        ssoRegion: region,
        ssoRoleName: 'orders',
        clientConfig: { region, endpoint },
      })
    },
  },
  // The form that `getCredentials` of `@aws-sdk/credential-provider-http` reads.
  container: {
    status: 400,
    headers: {},
    body: '{"Code":"InvalidIdInRequest","Message":"refused"}',
    // Each setting is given, since the provider would take a missing one from the environment.
    provider: (endpoint) =>
      providerOf('http', 'fromHttp', {
        awsContainerCredentialsFullUri: endpoint,
        awsContainerCredentialsRelativeUri: '',
        awsContainerAuthorizationToken: 'test',
        awsContainerAuthorizationTokenFile: '',
        maxRetries: 0,
        timeout: 30_000,
      }),
  },
} satisfies Record<string, IdentityService>

export type IdentityKind = keyof typeof services

export const identityKinds = Object.keys(services) as IdentityKind[]

/** Credentials that can be made to fail. */
export interface RefusingIdentity extends AsyncDisposable {
  /** While true, `credentials` asks the real provider, which the stand-in refuses. */
  isRefusing: boolean
  /** Requests that the stand-in has refused. */
  readonly refusals: number
  /** Failed calls of `credentials`. A provider may repeat a refusal without asking again. */
  readonly failures: number
  /** For the SDK. They expire so soon that it asks before each request. */
  readonly credentials: () => Promise<{ accessKeyId: string; secretAccessKey: string; expiration: Date }>
}

export async function startRefusingIdentity(kind: IdentityKind): Promise<RefusingIdentity> {
  const resources = new AsyncDisposableStack()
  const service: IdentityService = services[kind]
  const server = resources.use(
    createServer((request, response) => {
      request.resume()
      identity.refusals += 1
      response.writeHead(service.status, { ...service.headers, connection: 'close' }).end(service.body)
    }),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const provider = await service.provider(`http://127.0.0.1:${String(port)}`, resources)
  const identity = {
    isRefusing: false,
    refusals: 0,
    failures: 0,
    async credentials() {
      if (identity.isRefusing) await provider().finally(() => (identity.failures += 1))
      return { accessKeyId: 'test', secretAccessKey: 'test', expiration: new Date(Date.now() + 30_000) }
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
  return identity
}
