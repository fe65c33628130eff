import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { AddressAdmission } from './address-admission';
import { GetServiceAddressesHandler } from './get-service-addresses.query';
import { ServiceAddressRepository } from './service-address.repository';
import { ServiceAddressesController } from './service-addresses.controller';

@Module({
  imports: [ClustersModule],
  controllers: [ServiceAddressesController],
  providers: [ServiceAddressRepository, AddressAdmission, GetServiceAddressesHandler],
  exports: [AddressAdmission],
})
export class ServiceAddressesModule {}
