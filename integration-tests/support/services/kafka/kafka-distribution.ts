import { mavenJars, type JavaDistribution } from '../maven-jars.ts'

const version = '4.1.1'

/** Everything else comes with these: the broker, its command line tools, and a logger for what goes wrong. */
const artifacts = [
  ['org.apache.kafka', 'kafka_2.13', version],
  ['org.apache.kafka', 'kafka-tools', version],
  ['org.slf4j', 'slf4j-simple', '1.7.36'],
] as const

/** Fetches the jars once; later runs find them in the cache folder of the user. */
export function kafkaDistribution(): Promise<JavaDistribution> {
  return mavenJars(`kafka-${version}`, artifacts)
}
