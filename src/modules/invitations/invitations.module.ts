import { Module } from '@nestjs/common';
import { IdentityModule } from '../identity/identity.module';
import { AcceptInvitationHandler } from './commands/accept-invitation.handler';
import { CreateInvitationHandler, RevokeInvitationHandler } from './commands/invitations.handler';
import { InvitationsController } from './invitations.controller';
import { OpenInvitations } from './open-invitations';
import { InspectInvitationHandler, ListInvitationsHandler } from './queries/invitations.handler';

@Module({
  imports: [IdentityModule],
  controllers: [InvitationsController],
  providers: [
    OpenInvitations,
    CreateInvitationHandler,
    RevokeInvitationHandler,
    AcceptInvitationHandler,
    ListInvitationsHandler,
    InspectInvitationHandler,
  ],
})
export class InvitationsModule {}
