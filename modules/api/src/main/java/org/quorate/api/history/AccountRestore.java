package org.quorate.api.history;

import java.util.List;
import org.quorate.access.account.RestoredAccounts;
import org.quorate.cluster.restore.AccountMerge;
import java.io.IOException;

/** Lets the module of users and credentials decide what a restore writes into its files. */
public final class AccountRestore implements AccountMerge {
  @Override
  public String text(
      String path, String saved, Present files, boolean sameCluster, List<String> notes)
      throws IOException {
    return RestoredAccounts.text(path, saved, files::read, sameCluster, notes);
  }
}
