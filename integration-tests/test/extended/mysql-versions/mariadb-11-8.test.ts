import { describeServerVersion } from '../../../support/storages/describe-server-version.ts'

describeServerVersion('MariaDB 11.8')
