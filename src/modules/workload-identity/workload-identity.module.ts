import { Module } from '@nestjs/common';
import { IssuerController } from './issuer.controller';
import { GetIssuerHandler } from './queries/get-issuer.handler';

@Module({ controllers: [IssuerController], providers: [GetIssuerHandler] })
export class WorkloadIdentityModule {}
