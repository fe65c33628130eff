import { Module } from '@nestjs/common';
import { InstallationController } from './installation.controller';
import { DescribeInstallationHandler } from './queries/installation.handler';

@Module({ controllers: [InstallationController], providers: [DescribeInstallationHandler] })
export class InstallationModule {}
