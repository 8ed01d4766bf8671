import { describeServerVersions } from '../../../support/storages/describe-server-versions.ts'

describeServerVersions('MariaDB')
