import { Module } from '@nestjs/common';
import { ClientSetupController } from './client-setup.controller';

@Module({ controllers: [ClientSetupController] })
export class ClientSetupModule {}
