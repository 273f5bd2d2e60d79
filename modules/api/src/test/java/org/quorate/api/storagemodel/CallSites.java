package org.quorate.api.storagemodel;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Inserts the {@link Hooks} wherever a class of the product acts outside its process. */
final class CallSites {
  private static final ClassFile FILES =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.defaultResolver()
                  .orElse(
                      ClassHierarchyResolver.ofResourceParsing(CallSites.class.getClassLoader()))
                  .cached()));
  private static final ClassDesc HOOKS = ClassDesc.of(Hooks.class.getName());

  /** What a dead daemon cannot call. It may close files, because the kernel would. */
  private static final Pattern EFFECT =
      Pattern.compile(
          "java/(nio/file/(Files|attribute/\\w+View)|nio/channels/\\w+Channel|net/\\w*Socket"
              + "|io/(File|RandomAccessFile|FileOutputStream|OutputStream)"
              + "|lang/Process(Builder|Handle)?)\\.(?!close).*|java/lang/Thread\\.sleep");

  private static final Pattern NATIVE =
      Pattern.compile(
          "java/lang/invoke/MethodHandle\\.invoke.*|.*/KernelCall\\.(invoke|require|uninterrupted)"
              + "|.*/rootfs/Descriptor\\.(?!close|<init>).*");

  /** The calls of these classes are guarded instead, so that they leak no descriptor or zombie. */
  private static final Pattern ATOMIC =
      Pattern.compile(".*/(KernelCall|PosixSpawn|ChildProcess|rootfs/Descriptor)");

  private static final Pattern DESCRIPTOR =
      Pattern.compile(
          "java/(nio/channels/(File|Socket|ServerSocket)Channel|net/(Server)?Socket"
              + "|io/(RandomAccessFile|File(In|Out)putStream))|org/quorate/linux/kernel/PathHandle");

  private static final String CGROUP = "org/quorate/containment/container/ContainerCgroup";
  private static final Set<String> CGROUP_METHODS = Set.of("name", "monitorName", "present");

  /** Reading the wall clock is no effect, so a dead daemon may do it. */
  private static final Pattern CLOCK = Pattern.compile("java/time/.*|.*\\.currentTimeMillis");

  /** These compare the clock with their own kernel's times, which the test cannot set wrong. */
  private static final Pattern KEEPS_CLOCK =
      Pattern.compile(
          "org/quorate/(linux|containment)/.*"
              + "|.*/(EarlierBoot|LaunchFiles|RootCopy|VmStatusReader|HoldWatch)");

  private record Hook(String name, MethodTypeDesc type) {}

  /** By the owner, name and descriptor of the method that each replaces. */
  private static final Map<String, Hook> REPLACEMENTS = replacements();

  private CallSites() {}

  private static Map<String, Hook> replacements() {
    Map<String, Hook> all = new HashMap<>();
    for (Method hook : Hooks.class.getMethods()) {
      if (hook.isAnnotationPresent(Hooks.Replaces.class)) {
        Class<?> owner = hook.getAnnotation(Hooks.Replaces.class).value();
        MethodType type = MethodType.methodType(hook.getReturnType(), hook.getParameterTypes());
        boolean virtual = type.parameterCount() > 0 && type.parameterType(0) == owner;
        MethodType original = virtual ? type.dropParameterTypes(0, 1) : type;
        String named = hook.getAnnotation(Hooks.Replaces.class).method();
        String method = named.isEmpty() ? hook.getName() : named;
        if (Stream.of(owner.getMethods())
            .filter(one -> one.getName().equals(method))
            .map(one -> MethodType.methodType(one.getReturnType(), one.getParameterTypes()))
            .noneMatch(original::equals)) {
          throw new AssertionError(hook + " matches no method of " + owner);
        }
        all.put(
            owner.getName().replace('.', '/') + "." + method + original.descriptorString(),
            new Hook(hook.getName(), type.describeConstable().orElseThrow()));
      }
    }
    return all;
  }

  static byte[] rewrite(byte[] bytes) {
    ClassModel model = FILES.parse(bytes);
    String name = model.thisClass().asInternalName();
    if (ATOMIC.matcher(name).matches() || !needsHooks(model)) {
      return bytes;
    }
    if (name.equals(CGROUP)
        && !model.methods().stream()
            .map(one -> one.methodName().stringValue())
            .toList()
            .containsAll(CGROUP_METHODS)) {
      throw new AssertionError(CGROUP + " lacks one of the methods " + CGROUP_METHODS);
    }
    boolean keepsClock = KEEPS_CLOCK.matcher(name).matches();
    return FILES.transformClass(
        model,
        (type, member) -> {
          if (member instanceof MethodModel method) {
            String caller = method.methodName().stringValue();
            boolean cgroup = name.equals(CGROUP) && CGROUP_METHODS.contains(caller);
            type.transformMethod(
                method,
                MethodTransform.transformingCode((code, element) -> {
                  if (cgroup) {
                    renameCgroup(code, element, caller);
                  } else if (keepsClock
                      && element instanceof InvokeInstruction call
                      && readsClock(call.method())) {
                    code.with(element);
                  } else {
                    insertHooks(code, element, caller);
                  }
                }));
          } else {
            type.with(member);
          }
        });
  }

  private static boolean needsHooks(ClassModel model) {
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof MemberRefEntry called
          && (isGuarded(called, "") || opens(called) || readsClock(called))) {
        return true;
      }
    }
    return false;
  }

  private static String name(MemberRefEntry called) {
    return called.owner().asInternalName() + "." + called.name().stringValue();
  }

  private static boolean isGuarded(MemberRefEntry called, String caller) {
    String name = name(called);
    return EFFECT.matcher(name).matches()
        || (REPLACEMENTS.containsKey(name + called.type().stringValue()) && !readsClock(called))
        || (!caller.equals("close") && NATIVE.matcher(name).matches());
  }

  private static boolean readsClock(MemberRefEntry called) {
    return REPLACEMENTS.containsKey(name(called) + called.type().stringValue())
        && CLOCK.matcher(name(called)).matches();
  }

  private static boolean opens(MemberRefEntry called) {
    if (called.name().equalsString("<init>")) {
      return DESCRIPTOR.matcher(called.owner().asInternalName()).matches();
    }
    String type = called.type().stringValue();
    int result = type.indexOf(")L");
    return Set.of("java/nio/file/Files.newOutputStream", "java/nio/file/Files.newInputStream")
            .contains(name(called))
        || (result > 0
            && DESCRIPTOR.matcher(type.substring(result + 2, type.length() - 1)).matches());
  }

  private static void insertHooks(CodeBuilder code, CodeElement element, String caller) {
    if (element instanceof InvokeDynamicInstruction reference && refersToEffect(reference)) {
      code.invokestatic(HOOKS, "requireAlive", MethodTypeDesc.of(CD_void));
    }
    if (!(element instanceof InvokeInstruction call)) {
      code.with(element);
      return;
    }
    if (isGuarded(call.method(), caller)) {
      code.invokestatic(HOOKS, "requireAlive", MethodTypeDesc.of(CD_void));
    }
    Hook hook = REPLACEMENTS.get(name(call.method()) + call.type().stringValue());
    if (hook == null) {
      code.with(call);
    } else {
      code.invokestatic(HOOKS, hook.name(), hook.type());
    }
    if (opens(call.method())) {
      code.dup().invokestatic(HOOKS, "opened", MethodTypeDesc.of(CD_void, CD_Object));
    }
  }

  /** A method reference such as {@code Process::destroy} is guarded where it is created. */
  private static boolean refersToEffect(InvokeDynamicInstruction reference) {
    return reference.invokedynamic().bootstrap().arguments().stream()
        .anyMatch(
            one -> one instanceof MethodHandleEntry handle && isGuarded(handle.reference(), ""));
  }

  private static void renameCgroup(CodeBuilder code, CodeElement element, String caller) {
    MethodTypeDesc rename = MethodTypeDesc.of(CD_String, CD_String);
    boolean lists = caller.equals("present");
    if (!lists && element instanceof ReturnInstruction) {
      code.invokestatic(HOOKS, "cgroup", rename);
    }
    code.with(element);
    if (lists
        && element instanceof ConstantInstruction parent
        && parent.constantValue() instanceof String) {
      code.invokestatic(HOOKS, "cgroup", rename);
    }
  }
}
