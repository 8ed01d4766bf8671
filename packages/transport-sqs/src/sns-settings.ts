import type { SNSClientConfig } from '@aws-sdk/client-sns'
import type { SQSClientConfig } from '@aws-sdk/client-sqs'
import type { ResolvedSqsOptions } from './options.ts'

/** A public, FIPS, dual-stack, VPC or legacy host of SQS on AWS. Unlike that of an emulator, it does not serve SNS. */
const awsSqsHost =
  /(?:^|\.)(?:sqs|(?<fips>sqs-fips)|queue)\.(?:[a-z\d-]+\.)*(?:amazonaws\.(?:com|com\.cn|eu)|(?<dualStack>api\.aws|api\.amazonwebservices\.com\.cn))$/u

/** The settings of the SNS client: those of SQS, unless `snsClientOptions` overrides them. */
export async function snsSettings({
  client,
  clientOptions,
  snsClientOptions,
}: ResolvedSqsOptions): Promise<SNSClientConfig> {
  const { region, credentials, endpoint, useFipsEndpoint } = client?.config ?? {}
  const shared: object =
    client === undefined ? clientOptions : { region, credentials, endpoint, useFipsEndpoint }
  const ownHost =
    snsClientOptions?.['endpoint'] === undefined &&
    (await ownHostSettings(endpoint ?? clientOptions.endpoint))
  return { maxAttempts: 1, ...shared, ...ownHost, ...snsClientOptions }
}

/** For an SQS endpoint on AWS, the settings with which the SDK chooses the same kind of endpoint for SNS. */
async function ownHostSettings(endpoint: SQSClientConfig['endpoint']): Promise<object> {
  const kind = awsSqsHost.exec(await hostnameOf(endpoint))?.groups
  if (kind === undefined) return {}
  return {
    endpoint: undefined,
    ...(kind['fips'] !== undefined && { useFipsEndpoint: true }),
    ...(kind['dualStack'] !== undefined && { useDualstackEndpoint: true }),
  }
}

async function hostnameOf(endpoint: SQSClientConfig['endpoint']): Promise<string> {
  const found = typeof endpoint === 'function' ? await endpoint() : endpoint
  if (typeof found === 'object') return ('url' in found ? found.url : found).hostname
  return URL.parse(found ?? '')?.hostname ?? ''
}
